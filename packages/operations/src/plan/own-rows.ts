/** The names of the address sets that ovnha creates for a short time. `undelete` never restores them. */
export const OWN_ADDRESS_SETS = { proof: "ovnha_proof", undelete: "ovnha_undelete" } as const;
