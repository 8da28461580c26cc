/** An HTTP server in the shape of the Fetch standard. */
export type Handler = (request: Request) => Promise<Response>;
