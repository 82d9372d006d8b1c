export { deliveryAnnotations, settled, withoutDeliveryAnnotations, withoutHook } from "./annotations.ts";
export { type DeliverySource, entryObjects } from "./entries.ts";
export { type DeliveredObject, type DeliveryLayer, layerOf, layers, layoutVersion, pathOf } from "./layout.ts";
export {
  deliveryNamespaces,
  type DeliverySettings,
  fieldManagers,
  toolNamespace,
  toolTitles,
} from "./tool-settings.ts";
export { type ExpectedSecret, expectedSecret } from "./existing-secrets.ts";
export { isSecretPart, placeholderKeys, Placeholders, secretEntries } from "./placeholders.ts";
export { externalSecret } from "./external-secret.ts";
export { syncWaves } from "./sync-waves.ts";
