import { expect, test } from "vitest";
import { realS3, startS3Server } from "../src/s3.ts";

test.skipIf(realS3() === "skip")("the S3 server has an empty bucket, and demands its keys", async () => {
  await using server = await startS3Server();
  expect(await server.curl(server.bucket)).not.toContain("<Key>");
  await expect(server.curl(server.bucket, "--user", "wrong:keys")).rejects.toThrow("403");
  expect((await fetch(`${server.env.AWS_ENDPOINT_URL}/${server.bucket}`)).status).toBe(403);
});
