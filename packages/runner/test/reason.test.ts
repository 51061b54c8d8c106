/** What a message shows of a transport's failure. */
import { expect, test } from "vitest";
import type { RunResult } from "../src/index.ts";
import { reasonOf } from "../src/marks.ts";

test("the reason of kubectl is not hidden behind the command in its URL", () => {
  const stderr = 'Post "https://10.0.0.1:10250/exec/a/b/c?command=sh&command=-s&output=1": connection refused\n';
  expect(reasonOf({ stderr } as RunResult)).toBe('Post "https://10.0.0.1:10250/exec/a/b/c": connection refused');
});

test("a changed host key is reported without OpenSSH's banner", () => {
  const stderr = [
    "@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@",
    "@    WARNING: REMOTE HOST IDENTIFICATION HAS CHANGED!     @",
    "@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@",
    "IT IS POSSIBLE THAT SOMEONE IS DOING SOMETHING NASTY!",
    "The fingerprint for the ED25519 key sent by the remote host is",
    "SHA256:abc.",
    "Offending ED25519 key in /root/.ssh/known_hosts:2",
    "Host key for 10.0.0.1 has changed and you have requested strict checking.",
    "Host key verification failed.",
  ].join("\r\n");
  const reason = reasonOf({ stderr } as RunResult);
  expect(reason).toMatch(/^Host key verification failed.*SHA256:abc.*known_hosts:2/);
  expect(reason).not.toMatch(/@|\n/);
});
