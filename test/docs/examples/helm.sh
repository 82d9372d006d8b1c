# A stand-in for `helm template RELEASE`: every chart has one Service with the name of its release.
[ "$1" != pull ] || exec touch "${@: -1}/chart.tgz"
cat >/dev/null
echo "{ apiVersion: v1, kind: Service, metadata: { name: $2 }, spec: { selector: { app: $2 }, ports: [{ port: 80 }] } }"
