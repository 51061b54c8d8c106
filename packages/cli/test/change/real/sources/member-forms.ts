/** The ways to restore a member's database file or its log: docs/operate/recovery.md and docs/operate/backup.md. */
import { BOTH, type Group, NORTHBOUND_EARLY } from "./form.ts";

export const MEMBER_FILES: Group = {
  name: "a member's file",
  inputs: `
    mkdir node1 preserved compacted
    cp "$M1"/state/*.db node1
    cp -p "$M3"/state/*.db preserved
    tar -C "$M1" -czf whole-member.tar.gz state log
    ovs-appctl -t "$M2/run/ovnnb_db.ctl" ovsdb-server/compact
    cp "$M2/state/ovnnb_db.db" compacted
  `,
  forms: [
    { name: "cp", command: "ovnha restore node1/ovnnb_db.db node1/ovnsb_db.db --yes", databases: BOTH },
    { name: "cp -p from another member, as a directory", command: "ovnha restore preserved --yes", databases: BOTH },
    { name: "cp after a compaction", command: "ovnha restore compacted/ovnnb_db.db --yes" },
    { name: "cp, with --committed-only", command: "ovnha restore node1/ovnnb_db.db --committed-only --yes" },
    {
      name: "cp, over a newly bootstrapped cluster",
      command: "ovnha restore node1/ovnnb_db.db --accept still-alive --accept source-cluster --yes",
      members: "bootstrapped",
    },
    { name: "in place", command: 'ovnha restore "$M1/state/ovnnb_db.db" --yes', members: "stopped" },
    { name: "gzip", command: "gzip node1/ovnnb_db.db; ovnha restore node1/ovnnb_db.db.gz --yes" },
    {
      name: "tar.gz of the member's directories",
      command: "ovnha restore whole-member.tar.gz --yes",
      databases: BOTH,
    },
    {
      name: "POSIX tar, which keeps fractional times, as ARCHIVE/NAME",
      command: "tar --format=posix -czf nightly.tar.gz node1; ovnha restore nightly.tar.gz/node1/ovnnb_db.db --yes",
    },
    { name: "zip, as ARCHIVE/NAME", command: "zip -r all.zip node1; ovnha restore all.zip/node1/ovnnb_db.db --yes" },
    { name: "tar on standard input", command: "tar -cz node1/ovnnb_db.db | ovnha restore - --yes" },
    {
      name: "spaces and non-ASCII text in the paths",
      command: 'cp node1/ovnnb_db.db "Kopie für 北.db"; ovnha restore "Kopie für 北.db" --work "Schritt № 1" --yes',
    },
    {
      name: "backup take --file",
      command: "ovnha backup take --file node1/ovnnb_db.db --into converted; ovnha restore converted --yes",
    },
  ],
};

export const MEMBER_LOGS: Group = {
  name: "--at in a member's log",
  inputs: `
    cp "$M1/state/ovnnb_db.db" copy.db
  `,
  forms: [
    {
      name: "no source: the running members, whose Southbound stays",
      command: `ovnha restore --at "$(date -u -d @$EARLY '+%F %T')" --accept still-alive --yes`,
      databases: BOTH,
      members: "running",
      rows: NORTHBOUND_EARLY,
    },
    {
      name: "no source: the stopped members",
      command: "ovnha restore --at $(date -u -d @$EARLY +%FT%TZ) --yes",
      members: "stopped",
      rows: NORTHBOUND_EARLY,
    },
    {
      name: "a copy, with nanoseconds and a zone offset",
      command: "ovnha restore copy.db --at $(TZ=IST-5:30 date -d @$EARLY.000456789 +%FT%T.%N%:z) --yes",
      rows: NORTHBOUND_EARLY,
    },
    {
      name: "a copy, with the time as in a backup's name",
      command: "ovnha restore copy.db --at $(date -u -d @$EARLY +%Y%m%dT%H%M%S.%3NZ) --yes",
      rows: NORTHBOUND_EARLY,
    },
    {
      name: "a copy, with the output of date -u",
      command: 'ovnha restore copy.db --at "$(date -u -d @$EARLY)" --yes',
      rows: NORTHBOUND_EARLY,
    },
    {
      name: "a compressed copy, with the output of date -R",
      command: 'gzip copy.db; ovnha restore copy.db.gz --at "$(TZ=EST5 date -R -d @$EARLY)" --yes',
      rows: NORTHBOUND_EARLY,
    },
    {
      name: "a copy, after its end",
      command: "ovnha restore copy.db --at $(date -u +%FT%T.%3NZ) --accept source-ends-early --yes",
    },
    {
      name: "a copy, with a relative time",
      command: 'ovnha restore copy.db --at "$(($(date +%s) - LATE))s ago" --accept source-ends-early --yes',
    },
    {
      name: "the old file that an earlier restore has kept",
      command: `
        ovnha restore --at $(date -u -d @$EARLY +%FT%TZ) --accept still-alive --yes
        ovnha restore "$M2"/state/ovnha-restore-*/old/ovnnb_db.db --at $(date -u -d @$LATE +%FT%TZ) --accept still-alive --yes
      `,
      members: "running",
    },
    {
      name: "--undo",
      command: `
        ovnha restore --at $(date -u -d @$EARLY +%FT%TZ) --work work --accept still-alive --yes
        ovnha restore --undo work --accept lose-writes --yes
      `,
      members: "running",
    },
  ],
};
