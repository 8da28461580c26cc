/** Set by the kubelet of a hollow node, so that pods that need real processes can avoid it. */
export const hollowNodeLabel = 'drydock.dev/hollow';
