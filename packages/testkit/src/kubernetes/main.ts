/** `npm run lab:kubernetes`: a real Kubernetes with the `ovnha` of this working tree. */
import { exit, readArguments } from "../lab/script.ts";
import { startKubernetes } from "./lab.ts";
import { ORDERS, takeOrders } from "./orders.ts";
import { whyNoKubernetes } from "./programs.ts";
import { VARIANTS, type Variant } from "./variants.ts";

const USAGE = "Usage: npm run lab:kubernetes -- --stay [--variant NAME]...";
const list = { type: "string", multiple: true } as const;
const { values } = readArguments({ stay: { type: "boolean" }, variant: list, image: list, manifests: list }, USAGE);
const why = whyNoKubernetes();
if (why !== undefined) exit(1, why);
const variants = (values.variant ?? []).map((name) => (name in VARIANTS ? (name as Variant) : exit(64, USAGE)));
const lab = await startKubernetes({ variants, onLine: console.log });
await Promise.all([lab.operator, lab.colleague].map(({ machine }) => machine.powerOn()));
takeOrders(lab);
console.log(
  `\nE="sh ${lab.folder}/scripts/enter.sh"; LAB_PID=${process.pid}\n\n$E operator|colleague|master1 COMMAND...\n$E lab ORDER\n${ORDERS}`,
);
