/** After a crash loop, systemd refuses to start a unit for some time, even if the cause has been fixed. */
import { canLab, startLab } from "@ovnha/testkit/lab";
import { expect, test } from "vitest";

/** The default interval of 10 s could expire before the repair, so it is extended to an hour. */
const REACH_START_LIMIT = `mkdir -p "/run/systemd/system/$0.service.d"
printf '[Unit]\\nStartLimitIntervalSec=1h\\nStartLimitBurst=1\\n' >"/run/systemd/system/$0.service.d/limit.conf"
systemctl daemon-reload
systemctl restart "$0"
systemctl restart "$0"
! systemctl start "$0"`;

test.skipIf(!canLab())("recover starts servers whose units have reached systemd's start limit", async () => {
  await using lab = await startLab();
  await lab.operator.meet(lab.member("m1"));
  for (const server of lab.servers("nb", lab.members.slice(1))) {
    await server.host.run("sh", "-c", REACH_START_LIMIT, server.unit);
    expect(server.pid()).toBeUndefined();
  }

  await lab.operator.must("recover", "--yes");
  await lab.connected(lab.members, ["nb"]);
  await lab.moreWrites(2);
});
