import { afterEach, describe, expect, test, vi } from "vitest";
import { captureProgramOutput } from "../../../src/engine/runtime/program-log.ts";

afterEach(() => vi.restoreAllMocks());

describe("a program's log output", () => {
  test("goes to the command's output, without the SDK's prefixes", () => {
    const heard: string[] = [];
    const end = captureProgramOutput((line) => void heard.push(line));
    try {
      console.log("info: [runtime] job wake runs next at noon");
      console.warn("warning: [runtime] one pod");
      console.error("error: [runtime] no");
      console.info("plain", 1);
    } finally {
      end();
    }
    expect(heard).toEqual(["job wake runs next at noon", "warning: one pod", "error: no", "plain 1"]);
  });

  test("is no longer captured once the program has ended", () => {
    const output = vi.spyOn(console, "log").mockImplementation(() => undefined);
    const heard: string[] = [];
    captureProgramOutput((line) => void heard.push(line))();
    console.log("mine");
    expect(output).toHaveBeenCalledExactlyOnceWith("mine");
    expect(heard).toEqual([]);
  });

  test("can be forwarded to console itself", () => {
    const output = vi.spyOn(console, "log").mockImplementation(() => undefined);
    const end = captureProgramOutput((line) => console.log(line));
    try {
      console.warn("warning: [runtime] one pod");
    } finally {
      end();
    }
    expect(output).toHaveBeenCalledExactlyOnceWith("warning: one pod");
  });
});
