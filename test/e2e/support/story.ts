import { beforeEach } from "vitest";

/** For a file whose tests build on each other: after a failure, the others would only wait for their timeouts. */
export function stopAtFirstFailure(): void {
  let failed: string | undefined;
  beforeEach(({ task, skip, onTestFailed }) => {
    skip(failed !== undefined, `it builds on "${failed}", which has failed`);
    onTestFailed(() => void (failed = task.name));
  });
}
