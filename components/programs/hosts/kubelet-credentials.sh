# shellcheck shell=dash
## Creates a client certificate for a kubelet whose own has expired, or soon will. Its kubeconfig must name the file that the kubelet
## rotates: with an embedded certificate, it would not start once that has expired.
current=/var/lib/kubelet/pki/kubelet-client-current.pem
if ! openssl x509 -checkend @seconds@ -noout -in $current >/dev/null 2>&1 || grep -qs client-key-data /etc/kubernetes/kubelet.conf; then
  issued=$(kubeadm kubeconfig user --config @config@ --org system:nodes --client-name system:node:@host@)
  echo "$issued" | sed -n 's/^ *client-.*-data: //p' | base64 -d | put /var/lib/kubelet/pki/kubelet-client-quorum.pem 600
  ln -sf /var/lib/kubelet/pki/kubelet-client-quorum.pem $current
  echo "$issued" | sed "s|\(client-[a-z]*\)-data: .*|\1: $current|" | put /etc/kubernetes/kubelet.conf 600
  systemctl @restart@ kubelet
fi
