/** `ovnha.mjs` is one file that an operator can read, and that runs with Node.js alone. */
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { simulatorPage } from "@ovnha/simulator";
import { build } from "rolldown";
import { afterAll, beforeAll, expect, test } from "vitest";
import options from "../rolldown.config.ts";

const dir = temporaryFolder();
const read = (name: string): string => readFileSync(join(dir, name), "utf8");
const ovnha = (line: string): string =>
  execFileSync(process.execPath, ["ovnha.mjs", ...line.split(" ")], { cwd: dir, env: { HOME: dir }, encoding: "utf8" });

beforeAll(() => build({ ...options, output: { ...options.output, dir } }));
afterAll(() => removeFolder(dir));

test("the code is plain, with its doc comments and the origin of each module", () => {
  const code = read("ovnha.mjs");
  expect(readdirSync(dir).filter((name) => name.endsWith("js"))).toEqual(["ovnha.mjs"]);
  expect(code.split("\n", 1)).toEqual(["#!/usr/bin/env node"]);
  expect(code.match(/^\/\/ packages\/cli\/src\/main\.ts\n.*?^}/ms)?.[0]).toMatch(
    /\*\/\nasync function main\S*\(\) \{\n/,
  );
  expect(code.match(/node:vm|compileFunction|\beval\(/g)).toBeNull();
});

test("the licence of each bundled package is in the file", () => {
  const names = (JSON.parse(read("bundled.json")) as { name: string }[]).map(({ name }) => name);
  const [, licences = ""] = read("ovnha.mjs").split("This file contains these packages:");
  expect(names).toContain("commander");
  expect(names.filter((name) => !licences.includes(`\n\n${name}\n\n`))).toEqual([]);
  expect(licences).toContain("Permission is hereby granted");
});

test("a sweep finds its scenario and its workers in the file", () => {
  expect(JSON.parse(ovnha("sim sweep s1 --seeds 40 --workers 2 --json"))).toMatchObject({ seeds: 40 });
});

test("the file has the units that protect installs", () => {
  const unit = readFileSync(new URL("../deploy/ovnha-keep.service", import.meta.url), "utf8");
  expect(read("ovnha.mjs")).toContain(unit.split("\n").find((line) => line.startsWith("ExecStart=")));
});

test("the file writes the same page as the sources", () => {
  expect(ovnha("sim page --write page.html")).toContain("/page.html");
  expect(read("page.html") === simulatorPage()).toBe(true);
});
