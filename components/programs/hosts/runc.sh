# shellcheck shell=dash disable=SC2050
## Functions that put a release of runc before the distribution's on containerd's PATH.
@escapeFunctions@
## The version of a runc that quorum has installed, or else of one with the escapes.
outdated_runc() {
  own=$(readlink @link@ | sed -n 's|^@releases@/v\(.*\)/runc$|\1|p')
  if [ -z "$own" ] || [ ! -x @link@ ]; then vulnerable_runc; elif ! printf '%s\n' @version@ "$own" | sort -CV; then echo "$own"; fi
}
keep_runc() {
  risk=$([ -z "$(vulnerable_runc)" ] || echo ", from which a hostile image can escape")
  echo "warning: @host@ keeps runc $(outdated_runc)$risk, as $1" >&2
}
needs_runc() {
  [ -e @marker@ ] && [ -n "$(outdated_runc)" ] || return 1
  ! needs_packaged_runc || { keep_runc "Ubuntu's AppArmor profile needs the packaged one; run 'apt-get update && apt-get install runc' on @address@"; return 1; }
  [ -L @link@ ] || [ ! -e @link@ ] || { keep_runc "@link@ is your own; upgrade it, or remove it and run '@upgrade@'"; return 1; }
}
## Only a damaged file is an error, as a host may reach nothing but its mirrors.
stage_runc() {
  [ ! -x @folder@/runc ] || return 0
  name=@file@
  file=@folder@/$name
  sums=@folder@/@checksums@
  mkdir -p @folder@
  if [ @downloads@ = true ]; then
    download "$sums" @site@/@checksums@ "$file" "@site@/$name" ||
      { keep_runc "it cannot download @site@/$name; allow that, or set quorum:controlPlane.binaries, and run '@upgrade@'"; return; }
  elif [ ! -e "$file" ]; then
    keep_runc "quorum:controlPlane.binaries lacks it; put @site@/$name and @checksums@ into runc-@version@ in that directory, and run '@upgrade@'"
    return
  fi
  ## The signed file has a line for each architecture.
  if ! grep -q "^$(sha256sum <"$file" | cut -c 1-64) [ *]$name\$" "$sums"; then
    rm -f "$file" "$sums"
    fail "runc @version@ on @host@ does not match its checksum, so it is not installed; download it again, and repeat the command"
  fi
  chmod 755 "$file"
  sync "$file"
  mv "$file" @folder@/runc
}
## Whether the release is verified, and runs on this host.
is_runc_staged() {
  [ -x @folder@/runc ] || return 1
  reason=$(@folder@/runc features 2>&1 >/dev/null) ||
    { keep_runc "@version@ does not run there ($(echo "$reason" | tail -n 1)); upgrade runc yourself"; return 1; }
}
## Containers keep running. containerd asks runc for its features, such as user namespaces, only when it starts.
switch_runc() {
  mkdir -p "$(dirname @link@)"
  ln -sf @folder@/runc @link@
  { systemctl restart containerd && wait_for 60 serves_cri; } || {
    rm @link@
    systemctl restart containerd || true
    fail "containerd does not start on @host@ with runc @version@, so it has the distribution's again; check 'journalctl -u containerd' on @address@"
  }
  ## The node's report would list the old one for another minute.
  systemctl start --no-block @watchUnit@ 2>/dev/null || true
}
