#!/usr/bin/env node
/** The command `ovnha`, for a run from the sources. The built file calls `main` itself (see rolldown.config.ts). */
import { main } from "./main.ts";

await main();
