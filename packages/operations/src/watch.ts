/** `@ovnha/operations/watch`: what runs without an operator. The policy of the keeper is in `/core`. */
export { Keeper, type KeeperBudget, type KeeperOptions, type KeeperResult } from "./keep/edge/keeper.ts";
