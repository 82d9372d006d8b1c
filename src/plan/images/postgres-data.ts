import { databaseOf, postgresData } from "./databases.ts";
import { parseImage } from "./parse-image.ts";

export { postgresData, postgresHome } from "./databases.ts";

/**
 * What a new volume at the old mount path needs: a subdirectory, as PostgreSQL rejects one that contains lost+found, or
 * another mount path. Undefined for other images, and if the release is unknown.
 */
export function postgresRequirements(image: string): "folder" | "place" | undefined {
  const { engine, major, dataDirectory } = databaseOf(image) ?? {};
  if (engine !== "postgres") return undefined;
  if (major !== undefined) return dataDirectory === postgresData ? "folder" : "place";
  const { repository, digest } = parseImage(image) ?? {};
  return digest === undefined && repository === "library/postgres" ? "place" : undefined;
}
