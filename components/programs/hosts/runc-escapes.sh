# shellcheck shell=dash
## Prints the version of the runc that containerd finds, if it has CVE-2025-31133, CVE-2025-52565 and CVE-2025-52881. Releases 1.2.8, 1.3.3
## and 1.4.0-rc.3 have fixed them: https://github.com/opencontainers/runc/blob/main/CHANGELOG.md
vulnerable_runc() {
  PATH=/usr/local/sbin:$PATH:/usr/sbin runc --version 2>/dev/null |
    sed -nE 's/^runc version (1\.[01]\.[0-9]+|1\.2\.[0-7]|1\.3\.[0-2]|1\.4\.0[-~]rc\.?[12])([^0-9].*)?$/\1/p'
}
## Ubuntu's AppArmor profile of runc goes by its path, and without that profile a container's processes cannot signal each other.
needs_packaged_runc() { grep -qs '^ID="\{0,1\}ubuntu' /etc/os-release; }
