/** The documented functions of `@ovnha/backup`, with argument checks. */
import { checked } from "../arguments.ts";
import { checkDirectories as uncheckedCheckDirectories } from "../directories/edge/check-directories.ts";
import { followBackup as uncheckedFollowBackup } from "../follow/edge/follow-backup.ts";
import { rehearse as uncheckedRehearse } from "../rehearse/edge/rehearse.ts";
import { listHandMade as uncheckedListHandMade } from "../catalogue/edge/hand-made.ts";
import { listBackups as uncheckedListBackups } from "../catalogue/edge/list.ts";
import { listRowsAt as uncheckedListRowsAt } from "../catalogue/edge/moment.ts";
import { rotate as uncheckedRotate } from "../catalogue/edge/rotate.ts";
import {
  chooseBackups as uncheckedChooseBackups,
  readCatalogue as uncheckedReadCatalogue,
  searchBackups as uncheckedSearchBackups,
} from "../catalogue/edge/search.ts";
import { takeArchive as uncheckedTakeArchive } from "../archive/edge/archive.ts";
import { takeBackup as uncheckedTakeBackup } from "../take/edge/take-backup.ts";
import { ovsdbTool as uncheckedOvsdbTool } from "../tool/edge/tool.ts";
import {
  verifyBackup as uncheckedVerifyBackup,
  verifyBackups as uncheckedVerifyBackups,
} from "../verify/edge/verify-backup.ts";
import { openBucket as uncheckedOpenBucket } from "../offsite/edge/s3.ts";
import { uploadBackups as uncheckedUploadBackups } from "../offsite/edge/upload.ts";
import { listBucket as uncheckedListBucket } from "../offsite/edge/list.ts";
import { downloadBucket as uncheckedDownloadBucket } from "../offsite/edge/download.ts";
import { rotateBucket as uncheckedRotateBucket } from "../offsite/edge/rotate.ts";
import * as signatures from "../signatures.ts";

export const checkDirectories: typeof uncheckedCheckDirectories = /* @__PURE__ */ checked(
  uncheckedCheckDirectories,
  signatures.checkDirectories,
);
export const chooseBackups: typeof uncheckedChooseBackups = /* @__PURE__ */ checked(
  uncheckedChooseBackups,
  signatures.chooseBackups,
);
export const followBackup: typeof uncheckedFollowBackup = /* @__PURE__ */ checked(
  uncheckedFollowBackup,
  signatures.followBackup,
);
export const listBackups: typeof uncheckedListBackups = /* @__PURE__ */ checked(
  uncheckedListBackups,
  signatures.listBackups,
);
export const listHandMade: typeof uncheckedListHandMade = /* @__PURE__ */ checked(
  uncheckedListHandMade,
  signatures.listHandMade,
);
export const listRowsAt: typeof uncheckedListRowsAt = /* @__PURE__ */ checked(
  uncheckedListRowsAt,
  signatures.listRowsAt,
);
export const ovsdbTool: typeof uncheckedOvsdbTool = /* @__PURE__ */ checked(uncheckedOvsdbTool, signatures.ovsdbTool);
export const readCatalogue: typeof uncheckedReadCatalogue = /* @__PURE__ */ checked(
  uncheckedReadCatalogue,
  signatures.readCatalogue,
);
export const rehearse: typeof uncheckedRehearse = /* @__PURE__ */ checked(uncheckedRehearse, signatures.rehearse);
export const rotate: typeof uncheckedRotate = /* @__PURE__ */ checked(uncheckedRotate, signatures.rotate);
export const searchBackups: typeof uncheckedSearchBackups = /* @__PURE__ */ checked(
  uncheckedSearchBackups,
  signatures.searchBackups,
);
export const takeArchive: typeof uncheckedTakeArchive = /* @__PURE__ */ checked(
  uncheckedTakeArchive,
  signatures.takeArchive,
);
export const takeBackup: typeof uncheckedTakeBackup = /* @__PURE__ */ checked(
  uncheckedTakeBackup,
  signatures.takeBackup,
);
export const verifyBackup: typeof uncheckedVerifyBackup = /* @__PURE__ */ checked(
  uncheckedVerifyBackup,
  signatures.verifyBackup,
);
export const verifyBackups: typeof uncheckedVerifyBackups = /* @__PURE__ */ checked(
  uncheckedVerifyBackups,
  signatures.verifyBackups,
);
export const openBucket: typeof uncheckedOpenBucket = /* @__PURE__ */ checked(
  uncheckedOpenBucket,
  signatures.openBucket,
);
export const uploadBackups: typeof uncheckedUploadBackups = /* @__PURE__ */ checked(
  uncheckedUploadBackups,
  signatures.uploadBackups,
);
export const listBucket: typeof uncheckedListBucket = /* @__PURE__ */ checked(
  uncheckedListBucket,
  signatures.listBucket,
);
export const downloadBucket: typeof uncheckedDownloadBucket = /* @__PURE__ */ checked(
  uncheckedDownloadBucket,
  signatures.downloadBucket,
);
export const rotateBucket: typeof uncheckedRotateBucket = /* @__PURE__ */ checked(
  uncheckedRotateBucket,
  signatures.rotateBucket,
);
