/** The ways to restore what the tools of Open vSwitch write: docs/operate/backup.md and docs/operate/maintenance.md. */
import { BOTH, type Group, NORTHBOUND_EARLY } from "./form.ts";

export const TOOL_OUTPUT: Group = {
  name: "a backup by another tool",
  inputs: `
    mkdir client kube-ovn
    for key in nb sb; do
      ovsdb-client backup "unix:$M1/run/ovn$key"_db.sock >client/$key.db
      ovsdb-tool cluster-to-standalone kube-ovn/ovn$key"_db.$(date +%m%d%H%M%s).backup" "$M1/state/ovn$key"_db.db
    done
    ovs-appctl -t "$M2/run/ovnnb_db.ctl" ovsdb-server/compact
    ovsdb-tool cluster-to-standalone compacted.db "$M2/state/ovnnb_db.db"
  `,
  forms: [
    { name: "ovsdb-client backup", command: "ovnha restore client/nb.db client/sb.db --yes", databases: BOTH },
    {
      name: "ovsdb-client backup, gzip, as a directory",
      command: "mkdir packed; gzip <client/nb.db >packed/nb.db.gz; ovnha restore packed --yes",
    },
    { name: "ovsdb-client backup, tar", command: "tar -cf nb.tar client/nb.db; ovnha restore nb.tar --yes" },
    {
      name: "ovsdb-client backup, in an archive in a subdirectory",
      command: "mkdir -p store/monday; tar -czf store/monday/nb.tgz client/nb.db; ovnha restore store --yes",
    },
    {
      name: "ovsdb-client backup, --at after its end",
      command: "ovnha restore client/nb.db --at $(date -u +%FT%T.%3NZ) --accept source-ends-early --yes",
    },
    { name: "Kube-OVN's .backup files, as a directory", command: "ovnha restore kube-ovn --yes", databases: BOTH },
    { name: "cluster-to-standalone after a compaction", command: "ovnha restore compacted.db --yes" },
  ],
};

export const STANDALONE_FILES: Group = {
  name: "a standalone server's file",
  isStandalone: true,
  inputs: `
    mkdir live
    cp "$M1"/state/*.db live
    ovnha backup take --nb "unix:$M1/run/ovnnb_db.sock" --into taken
    ovsdb-client get-schema "unix:$M1/run/ovnnb_db.sock" >nb.ovsschema
  `,
  forms: [
    {
      name: "cp while the server runs",
      command: "ovnha restore live/ovnnb_db.db live/ovnsb_db.db --yes",
      databases: BOTH,
    },
    {
      name: "tar from the stopped server, whose file is still there",
      command: `
        mkdir standalone
        tar -C "$M1/state" -c ovnnb_db.db | tar -C standalone -x
        ovnha restore standalone/ovnnb_db.db --yes
      `,
      members: "stopped",
    },
    { name: "ovsdb-tool compact", command: "ovsdb-tool compact live/ovnnb_db.db new.db; ovnha restore new.db --yes" },
    {
      name: "ovsdb-tool convert",
      command: "ovsdb-tool convert live/ovnnb_db.db nb.ovsschema new.db; ovnha restore new.db --yes",
    },
    { name: "ovnha's backup of the server", command: "ovnha restore taken --yes" },
    {
      name: "--at inside its log",
      command: "ovnha restore live/ovnnb_db.db --at $(date -u -d @$EARLY +%FT%TZ) --yes",
      rows: NORTHBOUND_EARLY,
    },
    {
      name: "--at after its end",
      command: "ovnha restore live/ovnnb_db.db --at $(date -u +%FT%T.%3NZ) --accept source-ends-early --yes",
    },
  ],
};
