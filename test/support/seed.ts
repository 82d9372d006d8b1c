import * as fc from "fast-check";

// A commit passes or fails on its own merits. Another QUORUM_SEED tries other cases.
fc.configureGlobal({ seed: Number(process.env["QUORUM_SEED"] ?? 1) });
