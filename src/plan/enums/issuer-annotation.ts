/** Annotation that makes cert-manager issue the certificate. @see https://cert-manager.io/docs/usage/ingress/ */
export const issuerAnnotation: string = "cert-manager.io/cluster-issuer";
