import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  contains,
  formatAddress,
  formatSubnet,
  overlap,
  parseAddress,
  parseSubnet,
  part,
  size,
  without,
} from "../../../src/plan/util/subnet.ts";

const address = fc.integer({ min: 0, max: 2 ** 32 - 1 });
const subnet = fc
  .tuple(address, fc.integer({ min: 0, max: 32 }))
  .map(([base, prefix]) => ({ base: base - (base % 2 ** (32 - prefix)), prefix }));

describe("addresses", () => {
  it("round-trip through formatting and parsing", async () => {
    await fc.assert(fc.property(address, (value) => parseAddress(formatAddress(value)) === value));
  });

  it.each(["", "1.2.3", "1.2.3.4.5", "1.2.3.256", "01.2.3.4", "1.2.3.-4", "1.2.3.4/8", "a.b.c.d", " 1.2.3.4", "::1"])(
    "%j is invalid",
    (text) => {
      expect(parseAddress(text)).toBeUndefined();
    },
  );
});

describe("subnets", () => {
  it("round-trip through formatting and parsing", async () => {
    await fc.assert(
      fc.property(subnet, (value) => {
        expect(parseSubnet(formatSubnet(value))).toEqual(value);
      }),
    );
  });

  it.each(["10.244.0.0", "10.244.0.1/16", "10.244.0.0/33", "10.244.0.0/", "10.244.0.0/16/8", "10.0.0.0/-1"])(
    "%j is invalid",
    (text) => {
      expect(parseSubnet(text)).toBeUndefined();
    },
  );

  it("overlap symmetrically, and always if one contains the other's first address", async () => {
    await fc.assert(
      fc.property(subnet, subnet, (a, b) => {
        expect(overlap(a, b)).toBe(overlap(b, a));
        if (contains(a, b.base)) expect(overlap(a, b)).toBe(true);
      }),
    );
  });

  it("are split into disjoint parts inside the subnet", () => {
    const whole = { base: parseAddress("10.244.0.0") ?? 0, prefix: 16 };
    const parts = Array.from({ length: 256 }, (_, index) => part(whole, 24, index));
    expect(parts.every((one) => contains(whole, one.base) && contains(whole, one.base + size(one) - 1))).toBe(true);
    expect(new Set(parts.map(formatSubnet)).size).toBe(256);
    expect(formatSubnet(parts[11]!)).toBe("10.244.11.0/24");
  });

  it("lose exactly the addresses of subtracted subnets", async () => {
    await fc.assert(
      fc.property(subnet, fc.array(subnet, { maxLength: 3 }), fc.nat(2 ** 32 - 1), (whole, others, offset) => {
        const left = without(whole, others);
        const asked = [whole.base + (offset % size(whole)), ...others.map(({ base }) => base)];
        for (const address of asked) {
          const expected = contains(whole, address) && !others.some((other) => contains(other, address));
          expect(left.some((one) => contains(one, address))).toBe(expected);
        }
      }),
    );
  });
});
