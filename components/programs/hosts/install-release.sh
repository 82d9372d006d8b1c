# shellcheck shell=dash disable=SC2043,SC2050
## Puts the binaries of a release into its directory; each gets its name only after its checksum matches.
mkdir -p @folder@
for program in @programs@; do
  file=@folder@/$program
  [ ! -x "$file" ] || continue
  if [ @downloads@ = true ]; then
    url=https://dl.k8s.io/release/v@version@/bin/linux/$(dpkg --print-architecture)/$program
    download "$file.sha256" "$url.sha256" "$file.unverified" "$url" ||
      fail "@host@ cannot download $url; after a 404 above, correct quorum:controlPlane.kubernetesVersion; after a 403, give the host another address; otherwise check its internet access, or set quorum:controlPlane.binaries to a directory with the files"
  fi
  [ -e "$file.unverified" ] || fail "quorum:controlPlane.binaries is set, but $program @version@ is not on @host@ yet; run 'npx quorum up', which copies it"
  if [ "$(sha256sum <"$file.unverified" | cut -c 1-64)" != "$(cut -c 1-64 "$file.sha256")" ]; then
    rm -f "$file.unverified" "$file.sha256"
    fail "$program @version@ on @host@ does not match its checksum, so it is not installed; download it again, and repeat the command"
  fi
  chmod 755 "$file.unverified"
  mv -f "$file.unverified" "$file"
done
