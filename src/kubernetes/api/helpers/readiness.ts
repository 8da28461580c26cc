// The condition that Pods and Nodes have in common.

/** Whether the Ready condition is True. */
export const isReady = ({
  status,
}: {
  status?: { conditions?: readonly { type: string; status: string }[] };
}): boolean => status?.conditions?.some((each) => each.type === 'Ready' && each.status === 'True') ?? false;
