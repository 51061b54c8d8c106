// node .ci/summary.mjs REPORTS: adds up all test runs. A run is NAME.status, its exit status, and NAME.json, vitest's report.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** The exit statuses of timeout(1) after it has sent SIGTERM and SIGKILL. */
const STOPPED = ["124", "137"];

const [folder] = process.argv.slice(2);
const total = { passed: 0, failed: 0, skipped: 0 };
for (const file of readdirSync(folder).filter((name) => name.endsWith(".status"))) {
  const name = file.slice(0, -".status".length);
  const run = countTests(join(folder, `${name}.json`));
  const status = readFileSync(join(folder, file), "utf8").trim();
  // Wrong types, an unhandled rejection, a missing report, no test found: the run failed although no test did.
  if (run.failed === 0 && (status !== "0" || run.passed + run.skipped === 0)) {
    const what = STOPPED.includes(status) ? "was stopped before its end" : "failed outside of any test, or ran none";
    console.log(`The run "${name}" ${what}; its output is above.`);
    run.failed = 1;
  }
  for (const failure of run.failures ?? []) console.log(`FAILED in "${name}": ${failure}`);
  for (const key of Object.keys(total)) total[key] += run[key];
}
if (total.passed === 0 && total.failed === 0) total.failed = 1;
console.log(`${total.passed} passed, ${total.failed} failed, ${total.skipped} skipped`);
process.exitCode = total.failed === 0 ? 0 : 1;

function countTests(report) {
  if (!existsSync(report)) return { passed: 0, failed: 0, skipped: 0 };
  const { numPassedTests, numFailedTests, numPendingTests, numTodoTests, testResults } = JSON.parse(
    readFileSync(report, "utf8"),
  );
  // A file that could not be loaded, or whose hook failed, has no failed test: it counts as one.
  const failedFiles = testResults.filter(
    ({ status, assertionResults }) => status === "failed" && assertionResults.every((test) => test.status !== "failed"),
  );
  // Only the end of a long output may be kept, so the failures are repeated there.
  const failures = [
    ...failedFiles.map(({ name, message }) => `${name}\n    ${excerpt(message)}`),
    ...testResults.flatMap(({ name, assertionResults }) =>
      assertionResults
        .filter(({ status }) => status === "failed")
        .map(({ fullName, failureMessages }) => `${name}: ${fullName}\n    ${excerpt(failureMessages[0])}`),
    ),
  ];
  return {
    failures: failures.slice(0, 10),
    passed: numPassedTests,
    failed: numFailedTests + failedFiles.length,
    skipped: numPendingTests + numTodoTests,
  };
}

/** A lab's message has the complaints at its start, and what led to them at its end. */
function excerpt(message = "") {
  const lines = message.split("\n").filter((line) => line.trim() !== "" && !/^\s+at /.test(line));
  const shown = lines.length <= 12 ? lines : [...lines.slice(0, 5), "…", ...lines.slice(-6)];
  return shown.map((line) => line.slice(0, 240)).join("\n    ");
}
