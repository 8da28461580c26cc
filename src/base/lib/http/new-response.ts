/** `new Response` that also takes the statuses 600 to 999, which HTTP allows and Go's client and proxies pass on. */
export function newResponse(body: BodyInit | null | undefined, init: ResponseInit & { status: number }): Response {
  if (init.status < 600) return new Response(body, init);
  return Object.defineProperty(new Response(body, { ...init, status: 500 }), 'status', { value: init.status });
}
