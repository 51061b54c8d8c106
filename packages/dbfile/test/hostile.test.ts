import { describe } from "vitest";
import { testHostileFiles } from "./support/hostile-readers.ts";

describe("hostile files", () => testHostileFiles(true));
