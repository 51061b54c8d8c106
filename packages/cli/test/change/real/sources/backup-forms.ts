/** The ways to restore ovnha's own backups: docs/operate/recovery.md and docs/operate/backup.md. */
import { BOTH, BOTH_EARLY, type Group, NORTHBOUND_EARLY } from "./form.ts";

const BROTLI = "node -e 'process.stdout.write(zlib.brotliCompressSync(fs.readFileSync(0)))'";

export const PERIODIC_BACKUPS: Group = {
  name: "a periodic backup",
  inputs: `
    ovnha backup take
    ovnha backup take --db nb --gzip --into compressed
    ovnha backup take --db nb --into northbound
    ovnha backup take --db nb --into - >piped.tar
  `,
  forms: [
    { name: "no source", command: "ovnha restore --yes", databases: BOTH },
    {
      name: "a directory, on a new machine without a site file",
      command: "rm -rf .config .local; ovnha restore backups --yes",
      databases: BOTH,
    },
    {
      name: "a directory, over the running cluster",
      command: "ovnha restore northbound --accept still-alive --yes",
      members: "running",
    },
    {
      name: "in two stages",
      command: "ovnha restore backups --northbound-first --yes; ovnha restore backups --resynchronized --yes",
      databases: BOTH,
    },
    { name: "--gzip, as a file", command: "ovnha restore compressed/*.db.gz --yes" },
    { name: "cp -r", command: "cp -r northbound copied; ovnha restore copied --yes" },
    { name: "cp, without its manifest", command: "cp northbound/*.db bare.db; ovnha restore bare.db --yes" },
    { name: "brotli", command: `cat northbound/*.db | ${BROTLI} >nb.db.br; ovnha restore nb.db.br --yes` },
    { name: "tar.gz", command: "tar -czf nightly.tar.gz northbound; ovnha restore nightly.tar.gz --yes" },
    { name: "zip", command: "zip -r nightly.zip compressed; ovnha restore nightly.zip --yes" },
    { name: "an archive inside an archive", command: "tar -czf outer.tgz piped.tar; ovnha restore outer.tgz --yes" },
    {
      name: "tar archives that were appended with >>",
      command: "tar -c .config >all.tar; cat piped.tar >>all.tar; ovnha restore all.tar --yes",
    },
    { name: "--into -, through a pipe", command: "cat piped.tar | ovnha restore - --yes" },
    {
      name: "without ovnha",
      command: `
        gunzip compressed/*.db.gz
        ovsdb-tool create-cluster "$M1/state/ovnnb_db.db" compressed/*.db "$M1_RAFT"
      `,
      needsStart: true,
    },
    {
      name: "--at after its end",
      command: "ovnha restore northbound/*.db --at $(date -u +%FT%T.%3NZ) --accept source-ends-early --yes",
    },
  ],
};

export const CONTINUOUS_BACKUPS: Group = {
  name: "the continuous backup",
  hasContinuousBackup: true,
  inputs: `
    mkdir copied bare
    cp backups/continuous/OVN_Northbound*.{db,stream.json} copied
    cp backups/continuous/OVN_Northbound*.db bare
  `,
  forms: [
    { name: "its directory", command: "ovnha restore backups/continuous --yes", databases: BOTH },
    { name: "cp while it runs", command: "ovnha restore copied/*.db --yes" },
    { name: "cp without its state file", command: "ovnha restore bare/*.db --yes" },
    { name: "gzip, beside its state file", command: "gzip copied/*.db; ovnha restore copied/*.db.gz --yes" },
    {
      name: "--at without a source, after all members were wiped",
      command: "ovnha restore --at $(date -u -d @$EARLY +%FT%TZ) --yes",
      rows: NORTHBOUND_EARLY,
    },
    {
      name: "--at in the backup directory",
      command: "ovnha restore backups --at $(date -u -d @$EARLY +%FT%TZ) --yes",
      databases: BOTH,
      rows: BOTH_EARLY,
    },
    {
      name: "--at in two stages, with the printed command",
      command: `
        ovnha restore backups --at $(date -u -d @$EARLY +%FT%TZ) --northbound-first --yes >first
        eval "$(tail -n 1 first) --yes"
      `,
      databases: BOTH,
      rows: BOTH_EARLY,
    },
    {
      name: "--at in a tar.gz",
      command: "tar -czf all.tgz backups; ovnha restore all.tgz --at $(date -u -d @$EARLY +%FT%TZ) --yes",
      databases: BOTH,
      rows: BOTH_EARLY,
    },
    {
      name: "--at in one file, with all changes",
      command: "ovnha restore backups/continuous/OVN_Northbound*.db --at $(date -u -d @$LATE +%FT%TZ) --yes",
    },
    {
      name: "--at after the end of a copy without its state file",
      command: "ovnha restore bare/*.db --at $(date -u +%FT%T.%3NZ) --accept source-ends-early --yes",
    },
  ],
};
