// How commands reach the internet. In a sandbox of other people's content, a host needs the reader's approval unless the
// reader has typed it.

import type { OnApprovalWait } from '../../base/lib/http/restricted-egress.ts';
import { hostApprovals } from '../../cluster/browser/host-approvals.ts';
import { currentSandbox, needsHostApproval } from '../../cluster/storage/index.ts';
import { type OutboundFetch, outboundFetchVia } from '../../nodes/image-store/outbound-fetch.ts';
import { fetchAdmitted, fetchExternal } from './fetch-external.ts';

/** The command line that a request is for, if it runs in a terminal. */
export interface Requester {
  typedHosts?: readonly string[];
  onWait?: OnApprovalWait;
}

export function openInternet({ typedHosts = [], onWait }: Requester) {
  // A line from the history counts as typed, although a lesson may have supplied it. So a denial still holds.
  const isTyped = ({ host }: URL) => typedHosts.includes(host) && hostApprovals.decisions.get(host) !== false;
  const isOwn = (url: string) => !needsHostApproval(currentSandbox) || isTyped(new URL(url));
  const web = (url: string, init?: RequestInit) =>
    isOwn(url) ? fetchExternal(url, init) : fetchAdmitted(hostApprovals, url, init, onWait);

  const own = outboundFetchVia(location.href);
  const admitted = outboundFetchVia(location.href, hostApprovals);
  const fetchRegistry: OutboundFetch = (url, headers, options) =>
    (isOwn(url) ? own : admitted)(url, headers, { ...options, onWait });
  return { web, fetchRegistry };
}
