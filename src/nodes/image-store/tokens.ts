// Bearer token authentication for registries.

const challengeParameter = /(\w+)="([^"]*)"/g;

/**
 * The URL of a pull token for `repository` ("acme/shop"). Undefined unless the WWW-Authenticate challenge is Bearer.
 */
export function tokenUrl(challenge: string, repository: string): string | undefined {
  const params = Object.fromEntries([...challenge.matchAll(challengeParameter)].map(([, key, value]) => [key, value]));
  if (!/^bearer/i.test(challenge) || !params.realm || !URL.canParse(params.realm)) return undefined;
  const url = new URL(params.realm);
  if (params.service) url.searchParams.set('service', params.service);
  url.searchParams.set('scope', params.scope ?? `repository:${repository}:pull`);
  return url.href;
}

/** The Authorization header for a token response. */
export function bearerOf(response: unknown): string | undefined {
  const body = response as { token?: string; access_token?: string } | null;
  const token = body?.token || body?.access_token;
  return token && `Bearer ${token}`;
}
