# shellcheck shell=dash disable=SC2043,SC2050
## Prints this host's line of the list of peers: name, address, pod range, public key, and the addresses that it sends from.
public=-
if [ @range@ != - ]; then
  ## A new server has OpenSSL before it has `wg`. The last 32 bytes of an X25519 key in DER are the key itself.
  if [ ! -s @keyFile@ ]; then
    openssl genpkey -algorithm X25519 | put @keyFile@ 600
    sync @keyFile@
  fi
  public=$(openssl pkey -in @keyFile@ -pubout -outform DER | tail -c 32 | base64)
  [ -n "$public" ] || fail "openssl cannot create or read @keyFile@ on @host@; install openssl on @address@, or remove that file"
fi
sources=$(for other in @addresses@; do ip -4 route get "$other" 2>/dev/null || true; done | sed -n 's/.* src \([0-9.]*\).*/\1/p' | sort -u | paste -sd ,)
echo "@host@ @address@ @range@ $public ${sources:-@address@}"
