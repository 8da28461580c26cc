// Creates and releases pods' ResourceClaims for dynamic resource allocation. Upstream: pkg/controller/resourceclaim.

import { type InitController, together } from '../shared/context.ts';
import { initClaimMaker } from './claim-maker.ts';
import { initClaimRelease } from './claim-release.ts';

export const initResourceClaimController: InitController = (context) =>
  together(initClaimMaker(context), initClaimRelease(context));
