/** The tools that can apply the manifests of `render --for`. */
export const deliveryTools = ["argocd", "flux", "kubectl"] as const;
export type DeliveryTool = (typeof deliveryTools)[number];
