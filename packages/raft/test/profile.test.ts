import { expect, test } from "vitest";
import { profileOf } from "../src/index.ts";

test("4.0 has a profile, and the error for an unknown branch lists it", () => {
  expect(profileOf("4.0.0").version).toBe("4.0.0");
  expect(() => profileOf("3.8.0")).toThrow("3.0 to 3.7, 4.0");
});
