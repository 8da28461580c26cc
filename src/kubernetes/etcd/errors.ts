// etcd's errors, with their upstream names (api/v3rpc/rpctypes), gRPC codes and messages.

import { EtcdError } from './client/types.ts';

/** gRPC status codes in use. */
export const grpc = {
  canceled: 1,
  unknown: 2,
  invalidArgument: 3,
  deadlineExceeded: 4,
  notFound: 5,
  alreadyExists: 6,
  resourceExhausted: 8,
  failedPrecondition: 9,
  aborted: 10,
  outOfRange: 11,
  unimplemented: 12,
  internal: 13,
  unavailable: 14,
  dataLoss: 15,
} as const;

const table = {
  emptyKey: [grpc.invalidArgument, 'etcdserver: key is not provided'],
  keyNotFound: [grpc.invalidArgument, 'etcdserver: key not found'],
  valueProvided: [grpc.invalidArgument, 'etcdserver: value is provided'],
  leaseProvided: [grpc.invalidArgument, 'etcdserver: lease is provided'],
  tooManyOps: [grpc.invalidArgument, 'etcdserver: too many operations in txn request'],
  duplicateKey: [grpc.invalidArgument, 'etcdserver: duplicate key given in txn request'],
  invalidSortOption: [grpc.invalidArgument, 'etcdserver: invalid sort option'],
  compacted: [grpc.outOfRange, 'etcdserver: mvcc: required revision has been compacted'],
  futureRevision: [grpc.outOfRange, 'etcdserver: mvcc: required revision is a future revision'],
  noSpace: [grpc.resourceExhausted, 'etcdserver: mvcc: database space exceeded'],
  leaseNotFound: [grpc.notFound, 'etcdserver: requested lease not found'],
  leaseExists: [grpc.failedPrecondition, 'etcdserver: lease already exists'],
  leaseTtlTooLarge: [grpc.outOfRange, 'etcdserver: too large lease TTL'],
  memberExists: [grpc.failedPrecondition, 'etcdserver: member ID already exist'],
  peerUrlExists: [grpc.failedPrecondition, 'etcdserver: Peer URLs already exists'],
  /** etcd 3.4 returns this error without its gRPC code. */
  memberNotEnoughStarted: [grpc.unknown, 'etcdserver: re-configuration failed due to not enough started members'],
  memberBadUrls: [grpc.invalidArgument, 'etcdserver: given member URLs are invalid'],
  memberNotFound: [grpc.notFound, 'etcdserver: member not found'],
  memberNotLearner: [grpc.failedPrecondition, 'etcdserver: can only promote a learner member'],
  learnerNotReady: [
    grpc.failedPrecondition,
    'etcdserver: can only promote a learner member which is in sync with leader',
  ],
  tooManyLearners: [grpc.failedPrecondition, 'etcdserver: too many learner members in cluster'],
  requestTooLarge: [grpc.invalidArgument, 'etcdserver: request is too large'],
  tooManyRequests: [grpc.resourceExhausted, 'etcdserver: too many requests'],
  noLeader: [grpc.unavailable, 'etcdserver: no leader'],
  leaderChanged: [grpc.unavailable, 'etcdserver: leader changed'],
  notLeader: [grpc.failedPrecondition, 'etcdserver: not leader'],
  notCapable: [grpc.unavailable, 'etcdserver: not capable'],
  stopped: [grpc.unavailable, 'etcdserver: server stopped'],
  timeout: [grpc.unavailable, 'etcdserver: request timed out'],
  /** The proposal never reached a leader, so it had no effect. etcd returns Go's context error here. */
  deadlineExceeded: [grpc.unknown, 'context deadline exceeded'],
  timeoutLeaderFail: [grpc.unavailable, 'etcdserver: request timed out, possibly due to previous leader failure'],
  timeoutLeaderTransfer: [grpc.unavailable, 'etcdserver: request timed out, leader transfer took too long'],
  badLeaderTransferee: [grpc.failedPrecondition, 'etcdserver: bad leader transferee'],
  notSupportedForLearner: [grpc.unavailable, 'etcdserver: rpc not supported for learner'],
  unhealthy: [grpc.unavailable, 'etcdserver: unhealthy cluster'],
  corrupt: [grpc.dataLoss, 'etcdserver: corrupt cluster'],
  authNotEnabled: [grpc.failedPrecondition, 'etcdserver: authentication is not enabled'],
  rootUserNotExist: [grpc.failedPrecondition, 'etcdserver: root user does not exist'],
  userEmpty: [grpc.invalidArgument, 'etcdserver: user name is empty'],
  userNotFound: [grpc.failedPrecondition, 'etcdserver: user name not found'],
  roleEmpty: [grpc.invalidArgument, 'etcdserver: role name is empty'],
  roleNotFound: [grpc.failedPrecondition, 'etcdserver: role name not found'],
  /** Specific to Drydock: etcd supports users and roles. */
  usersNotSupported: [grpc.unimplemented, 'etcdserver: users and roles are not supported'],
} as const satisfies Record<string, readonly [number, string]>;

export type ErrorName = keyof typeof table;

export function etcdError(name: ErrorName): EtcdError {
  const [code, message] = table[name];
  return new EtcdError(code, message);
}

/** Names a member and its full disk. Specific to Drydock: etcd exits instead. */
export const diskProblemOf = (member: string, { message }: Error): string => `${member} cannot write: ${message}`;

/** By default, the refusal of a write by a cluster that is read-only. */
export const diskError = (problem: string, code: number = grpc.resourceExhausted): EtcdError =>
  new EtcdError(code, `etcdserver: ${problem}`);

/** Why a removed member exits. */
export class NotMemberError extends Error {
  constructor() {
    super('the member has been permanently removed from the cluster');
  }
}

/** gRPC codes that members never use in an error. */
const otherCodes = { ok: 0, permissionDenied: 7, unauthenticated: 16 } as const;

/** HTTP status for a gRPC code, as etcd 3.4's gateway maps them. */
export function httpStatus(code: number): number {
  switch (code) {
    case otherCodes.ok:
      return 200;
    case grpc.canceled:
      return 408;
    case grpc.invalidArgument:
    case grpc.outOfRange:
      return 400;
    case grpc.deadlineExceeded:
      return 504;
    case grpc.notFound:
      return 404;
    case grpc.alreadyExists:
    case grpc.aborted:
      return 409;
    case otherCodes.permissionDenied:
      return 403;
    case otherCodes.unauthenticated:
      return 401;
    case grpc.resourceExhausted:
      return 429;
    case grpc.failedPrecondition:
      return 412;
    case grpc.unimplemented:
      return 501;
    case grpc.unavailable:
      return 503;
    default:
      return 500;
  }
}

/** The text of each status code, as Go's http.StatusText returns it. */
export const statusText: Record<number, string> = {
  400: 'Bad Request',
  401: 'Unauthorized',
  403: 'Forbidden',
  404: 'Not Found',
  408: 'Request Timeout',
  409: 'Conflict',
  412: 'Precondition Failed',
  429: 'Too Many Requests',
  500: 'Internal Server Error',
  501: 'Not Implemented',
  503: 'Service Unavailable',
  504: 'Gateway Timeout',
};
