# shellcheck shell=dash
## Changes nothing. Sets `installs` unless another installer has prepared this host, which is then left alone if it is in the cluster.
installs=yes
if [ ! -e @marker@ ]; then
  if [ -e @hostFolder@/cluster ]; then installs=; else
    for program in kubelet kubeadm containerd dockerd crio k3s k0s rke2 microk8s; do
      ! found=$(PATH=$PATH:/snap/bin command -v $program) || fail "@subject@ has $found from another installer, which quorum does not take over; use a server without Docker, containerd and Kubernetes@otherwise@"
    done
    [ ! -e /etc/containerd/config.toml ] || fail "@subject@ has /etc/containerd/config.toml from another installer, which quorum does not take over; move that file elsewhere if no containerd uses it@otherwise@"
    # shellcheck disable=SC1091
    system=$(. /etc/os-release && echo "$ID ${VERSION_ID:-}") || system="an unknown system"
    ## The CNI plugins of older releases do not support version 1.0 of the specification.
    case $system in
      "debian 1"[2-9] | "ubuntu 2"[4-9].*) ;;
      *) fail "@subject@ runs $system, and only Debian from 12 and Ubuntu from 24.04 are supported; use a server with one of them@otherwise@" ;;
    esac
    [ -d /run/systemd/system ] || fail "@subject@ does not run systemd, which starts containerd and the kubelet; use a host that does@otherwise@"
  fi
fi
: "$installs"
