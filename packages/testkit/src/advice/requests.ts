/** The words by which instructions ask for each kind of manual task. */
export const ASKS_TO = {
  freeDisk: /\bfree (?:up )?(?:disk )?space/i,
  repairNetwork: /\b(?:check|repair|fix|restore|open)\b[^.\n]*\b(?:network|firewall)/i,
  bringHostBack: /\bbring\b[^.\n]*\bback|\brestore\b[^.\n]*\baccess|\bmake\b[^.\n]*\breachable|when the host is back/i,
  saveAndRestore: /`(?:ovsdb-client backup|ovnha backup take)\b.*`ovnha restore (?:FILE|DIRECTORY)/,
  keepNewerFile: /\bto keep the file of cluster \w+ on the stopped member/i,
  moveFileAway: /\bstop its server and move \S+ out of the data directory/,
  acceptCluster: /`ovnha accept\b|\bset expected\.clusterIds/,
  correctSiteFile:
    /\b(?:correct|fix|change|update|set|add|check|use|remove)\b(?:[^.\n]|\.\S)*\b(?:site file|client address|client port|ssl: addresses)/i,
  correctListener: /\b(?:correct|fix|change|add|check|give|make|bind)\b(?:[^.\n]|\.\S)*(?:\blisten|--remote)/i,
} as const;
