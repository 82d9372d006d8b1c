/** The Secret with the values that a stack has stored in a namespace. */
export const secretStoreName = (stack: string): string => `quorum-secrets-${stack.toLowerCase().replace(/_/g, "-")}`;

/** Its only entry. */
export const secretStoreEntry = "secrets.json";

/** The name of that entry in a backup. No generated Secret can have it, as `_` is not allowed in their names. */
export const secretStoreInBackup = "_store/secrets.json";

/** The Secret beside a store with the values from elsewhere that its namespace's backups save. */
export const copiedSecretsName = (store: string): string => `copies.${store}`;

/** The name of its entry in a backup. */
export const copiedSecretsInBackup = "_store/copies.json";
