import { createHash } from "node:crypto";
import { readFileSync, renameSync } from "node:fs";
import { dirname, join } from "node:path";
import { ensureDir, cacheDir } from "../system/paths.ts";
import { run } from "../system/run.ts";
import { inTemporaryDirectory } from "../system/files.ts";

/** A release in the Maven repositories. */
interface Jar {
  /** Group, artifact, version, packaging and classifier. */
  readonly coordinates: string;
  readonly file: string;
  /** Pinned after verifying the file against its published checksum. */
  readonly sha256: string;
}

export const zipkinJar: Jar = {
  coordinates: "io.zipkin:zipkin-server:3.5.1:jar:exec",
  file: "zipkin-server-3.5.1-exec.jar",
  sha256: "7ac633a6832647e71e50012a5e3e91fbc7054414955261724526030faf271d8d",
};

const copyGoal = "org.apache.maven.plugins:maven-dependency-plugin:3.6.1:copy";

/**
 * Downloads a release with Maven, from the repository or mirror that this machine is configured with.
 * @throws if its checksum differs from the published or the pinned one
 */
export async function fetchJar({ coordinates, file, sha256 }: Jar, target: string): Promise<void> {
  const logFile = join(ensureDir(join(cacheDir, "logs")), "maven.log");
  // On the same file system as the target, so that it can be renamed; in a separate directory, as Maven would use an existing pom.xml.
  await inTemporaryDirectory(join(dirname(target), "maven-"), async (directory) => {
    await run(
      "mvn",
      [
        "--batch-mode",
        "--quiet",
        "--strict-checksums",
        copyGoal,
        `-Dartifact=${coordinates}`,
        `-DoutputDirectory=${directory}`,
      ],
      { cwd: directory, logFile },
    );
    const fetched = join(directory, file);
    const found = createHash("sha256").update(readFileSync(fetched)).digest("hex");
    if (found !== sha256)
      throw new Error(`${coordinates} has the checksum ${found}, but ${sha256} is pinned in src/local/jars.ts`);
    renameSync(fetched, target);
  });
}
