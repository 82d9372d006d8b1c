# shellcheck shell=dash
## Stops everything on a cluster's only host, and writes its new address into its files. The CAs, etcd's data and the volumes stay.
systemctl stop kubelet
## Pods keep the addresses that they have started with.
running() { ctr -n k8s.io tasks ls | awk '$3 == "RUNNING" { print $1 }'; }
stopped() { [ -z "$(running)" ]; }
for signal in TERM KILL; do
  for task in $(running); do ctr -n k8s.io tasks kill --signal SIG$signal "$task" || true; done
  ! wait_for 30 stopped || break
done
stopped || fail "some containers on @host@ do not stop; restart the machine"
cd /etc/kubernetes || exit
## An interrupted renewal may have moved a manifest away.
for file in @hostFolder@/held/*.yaml; do [ ! -e "$file" ] || mv -f "$file" manifests/; done
for file in manifests/*.yaml ./*.conf /var/lib/kubelet/kubeadm-flags.env @hostFolder@/init.yaml @hostFolder@/facts.applied; do
  [ ! -e "$file" ] || readdress -i "$file"
done
readdress @hostFolder@/init.applied | put @config@ 600
for certificate in apiserver etcd/server etcd/peer; do
  rm -f pki/$certificate.crt pki/$certificate.key
  kubeadm init phase certs "$(echo $certificate | tr / -)" --config @config@ >&2
done
## Those of an old snapshot may have expired.
kubeadm certs renew all --config @config@ >&2
