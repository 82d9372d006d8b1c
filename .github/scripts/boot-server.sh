#!/usr/bin/env bash
# Boots the cloud image at a URL with KVM, as the server that the guide to rented servers asks for. Later steps log in as admin@192.168.122.11.
set -euo pipefail
[ -e /dev/kvm ] || { echo "this runner has no KVM" >&2 && exit 1; }
address=192.168.122.11 mac=52:54:00:00:00:11 disk=/var/lib/libvirt/images/server.qcow2

sudo apt-get update -qq
sudo apt-get install -qq --no-install-recommends dnsmasq-base libvirt-daemon-system qemu-system-x86 qemu-utils virtinst xorriso
sudo curl --fail --silent --show-error --location --retry 3 --output "$disk" "$1"
sudo qemu-img resize "$disk" 40G

eval "$(ssh-agent -s)"
echo "SSH_AUTH_SOCK=$SSH_AUTH_SOCK" >>"$GITHUB_ENV"
ssh-keygen -q -t ed25519 -N "" -f "$RUNNER_TEMP/server-key"
ssh-add "$RUNNER_TEMP/server-key"
cat >"$RUNNER_TEMP/user-data" <<CONFIG
#cloud-config
users:
  - name: admin
    primary_group: users
    shell: /bin/bash
    sudo: ALL=(ALL) NOPASSWD:ALL
    ssh_authorized_keys: ["$(cat "$RUNNER_TEMP/server-key.pub")"]
CONFIG

sudo virsh net-list --name | grep -qx default || sudo virsh net-start default
sudo virsh net-update default add ip-dhcp-host "<host mac='$mac' ip='$address'/>" --live
sudo virt-install --name server --vcpus 2 --memory 4096 --import --disk "$disk" --osinfo linux2022 --noautoconsole \
  --network "network=default,mac=$mac" --cloud-init "user-data=$RUNNER_TEMP/user-data"

log_in() {
  ssh -o BatchMode=yes -o ConnectTimeout=5 -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null "admin@$address" "$@"
}
for _ in $(seq 60); do log_in true && break || sleep 5; done
# Exit code 2 means that it has ended with warnings.
log_in cloud-init status --wait || [ $? = 2 ]
