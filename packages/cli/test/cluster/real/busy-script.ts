/** `npm run lab:busy [MINUTES]`: healthy, busy clusters must cause no alarm. Default: 15 minutes. */
import { realOvs } from "@ovnha/testkit";
import { runBusy } from "./busy.ts";

const minutes = Number(process.argv[2] ?? 15);
if (!(minutes > 0)) {
  console.error(`"${process.argv[2]}" is not a number of minutes; example: npm run lab:busy 15`);
  process.exitCode = 64;
} else if (realOvs() === "skip") {
  console.log("Skipped: this needs real servers. Install them with:\n  apt-get install openvswitch-switch ovn-central");
} else {
  console.log(`Two clusters of three members are written to for ${minutes} minutes.`);
  const { alarms, counts } = await runBusy({
    ms: minutes * 60_000,
    // The default of Kube-OVN.
    timerMs: 5_000,
    onAlarm: ({ command, text }) => console.log(`${new Date().toISOString()} ALARM of ${command}:\n${text}`),
  });
  for (const [what, times] of Object.entries({ ...counts, alarms: alarms.length }))
    console.log(`${String(times).padStart(7)}  ${what}`);
  process.exitCode = Number(alarms.length > 0);
}
