// Background requests are the reads and dry runs that the editor sends while the user types. The API server serves them
// from its watch cache, calls no webhooks and does not trace them.

/** Marks a background request. The value is a URI-encoded JSON array of objects that admission assumes to exist. */
export const backgroundHeader = 'x-drydock-background';

/** Ends the warning about each webhook that would have been called. */
export const webhookSkipped = 'is called only when you apply';

const mutatingWebhook = 'Mutating admission webhook';

export const skippedWebhookWarning = (name: string, isMutating: boolean): string =>
  `${isMutating ? mutatingWebhook : 'Validating admission webhook'} ${JSON.stringify(name)} ${webhookSkipped}`;

export const isSkippedMutation = (warning: string): boolean => warning.startsWith(mutatingWebhook);
