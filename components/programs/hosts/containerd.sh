# shellcheck shell=dash disable=SC2050
## Functions that put a release of containerd in the place of the distribution's. That package stays, for its systemd unit.
containerd_version() { containerd --version | awk '{ sub(/^v/, "", $3); sub(/[^0-9.].*/, "", $3); print $3 }'; }
keep_containerd() { echo "warning: @host@ keeps containerd $(containerd_version) instead of @version@, as $1" >&2; }
## Whether quorum has installed this host's containerd, and has a newer one.
needs_containerd() {
  [ -e @marker@ ] && ! printf '%s\n' @version@ "$(containerd_version)" | sort -CV || return 1
  systemctl show --property ExecStart containerd | grep -qE 'argv\[\]=(/usr/bin|@releases@/[^/]+/bin)/containerd ;' ||
    { keep_containerd "its systemd unit has an ExecStart of your own; remove that, or upgrade containerd yourself"; return 1; }
}
## Unpacks the release beside the one that runs. Only a damaged archive is an error, as a host may reach nothing but its mirrors.
stage_containerd() {
  [ ! -d @folder@/bin ] || return 0
  archive=@folder@/@archive@
  url=@url@
  mkdir -p @folder@
  if [ @downloads@ = true ]; then
    download "$archive.sha256sum" "$url.sha256sum" "$archive" "$url" ||
      { keep_containerd "it cannot download $url; allow that, or set quorum:controlPlane.binaries, and run '@upgrade@'"; return; }
  elif [ ! -e "$archive" ]; then
    keep_containerd "quorum:controlPlane.binaries lacks it; put $url and its .sha256sum into that directory, and run '@upgrade@'"
    return
  fi
  if [ "$(sha256sum <"$archive" | cut -c 1-64)" != "$(cut -c 1-64 "$archive.sha256sum")" ]; then
    rm -f "$archive" "$archive.sha256sum"
    fail "containerd @version@ on @host@ does not match its checksum, so it is not installed; download it again, and repeat the command"
  fi
  mkdir -p @folder@/new
  tar -xzf "$archive" --no-same-owner -C @folder@/new bin/containerd bin/containerd-shim-runc-v2 bin/ctr
  sync @folder@/new/bin/*
  mv @folder@/new/bin @folder@/bin
  rm -r @folder@/new "$archive" "$archive.sha256sum"
}
## Whether the release is unpacked, and can read this host's configuration.
is_containerd_staged() {
  [ -d @folder@/bin ] || return 1
  reason=$(@folder@/bin/containerd config dump 2>&1 >/dev/null) ||
    { keep_containerd "that cannot read /etc/containerd/config.toml ($(echo "$reason" | tail -n 1)); correct the file, and run '@upgrade@'"; return 1; }
}
serves_cri() { ctr plugins ls 2>/dev/null | grep -q '^io.containerd.grpc.v1  *cri .* ok'; }
## run_containerd DIRECTORY. Only this daemon has the directory on its PATH, as an older one cannot use a newer shim.
run_containerd() {
  override=/etc/systemd/system/containerd.service.d/40-quorum-release.conf
  case $1 in
    @releases@/*) printf '%s\n' '[Service]' ExecStart= "ExecStart=$1/containerd" "Environment=PATH=$1:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin" | put $override 644 ;;
    *) rm -f $override ;;
  esac && systemctl daemon-reload && systemctl restart containerd && wait_for 60 serves_cri
}
## Containers keep running. The links come last, so an interrupted run still finds the previous version.
switch_containerd() {
  if ! run_containerd @folder@/bin; then
    run_containerd "$(dirname "$(readlink -f "$(command -v containerd)")")" || fail "neither containerd @version@ nor the previous one starts on @host@; check 'journalctl -u containerd' on @address@"
    fail "containerd @version@ does not start on @host@, so $(containerd_version) runs again; check 'journalctl -u containerd' on @address@"
  fi
  ln -sf @folder@/bin/ctr @folder@/bin/containerd /usr/local/bin/
  hash -r
}
