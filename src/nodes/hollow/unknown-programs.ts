// What a hollow node does when a container that should exit runs a program that the node cannot simulate.

export const unknownProgramPolicies = ['wait', 'complete'] as const;
export type UnknownProgramPolicy = (typeof unknownProgramPolicies)[number];

export const unknownProgramReasons = { wait: 'HollowNodeWaiting', complete: 'HollowNodeCompleted' };

/** The message of the Event. `construct` is the part of the command that was declined. */
export function unknownProgramMessage(policy: UnknownProgramPolicy, construct = "the container's command"): string {
  const cause = `This hollow node runs no processes and cannot simulate ${construct}`;
  if (policy === 'complete') return `${cause}. It reports exit code 0 without doing the work`;
  return `${cause}, so the container will never exit. To complete such containers, pass --hollow-unknown-programs=complete to drydock serve, or set hollowNodes.unknownPrograms: complete in the cluster configuration`;
}
