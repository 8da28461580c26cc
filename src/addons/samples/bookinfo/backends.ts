// Stand-ins for Bookinfo's details, reviews and ratings services. The book and its reviews are fictional.

import { sleep } from '../../../base/env/clock.ts';
import { randomInt } from '../../../base/env/random.ts';
import { readJson } from '../../../base/lib/http/body.ts';
import { type HttpResponse, jsonResponse, pathOf } from '../../../base/lib/http/message.ts';
import { type ServerRequest, serveHttp } from '../../../base/lib/http/server.ts';
import type { ContainerHost } from '../../../kubernetes/cri/hosted-container.ts';
import type { Program } from '../../addon.ts';
import { type Messages, port, type Review, serviceCaller } from './services.ts';

const maxRatedProducts = 1000;
const maxRatingBytes = 4096;
const delayedVersionMs = 7000;

const details = {
  author: 'Anonymous',
  year: 1987,
  type: 'hardcover',
  pages: 264,
  publisher: 'Slipway Press',
  language: 'English',
  'ISBN-10': '0000000000',
  'ISBN-13': '978-0000000002',
};

const reviews: Review[] = [
  { reviewer: 'Reviewer1', text: 'I missed my stop twice. Who knew that tide tables could be this tense?' },
  { reviewer: 'Reviewer2', text: 'Slow to leave the harbor, but the last three chapters repay the wait.' },
];

async function serve(
  host: ContainerHost,
  service: keyof Messages,
  handle: (id: number, request: ServerRequest) => HttpResponse | Promise<HttpResponse>,
): Promise<void> {
  await serveHttp(host, port, (request) => {
    const [, first, id = ''] = pathOf(request).split('/');
    if (first === 'health') return jsonResponse(200, { status: `${service} is healthy` });
    host.log(`${request.method} ${request.target}`);
    if (first !== service) return jsonResponse(404, { error: `not found: try /${service}/0` });
    if (!/^\d+$/.test(id)) return jsonResponse(400, { error: 'the product ID must be a number' });
    return handle(Number(id), request);
  });
  host.log(`${service} is listening on port ${port}`);
}

export const runDetails: Program = (_, host) => serve(host, 'details', (id) => jsonResponse(200, { id, ...details }));

/** Without a color, it does not call ratings. */
export const reviewsProgram =
  (starColor?: string): Program =>
  (_, host) => {
    const call = serviceCaller(host);
    const { ENABLE_RATINGS, STAR_COLOR: color = starColor ?? 'black', CLUSTER_NAME: clustername = 'null' } = host.env;
    const showsRatings = ENABLE_RATINGS ? ENABLE_RATINGS.toLowerCase() === 'true' : starColor !== undefined;
    // The fault injection task depends on v2 waiting longer than productpage does.
    const timeoutMs = color === 'black' ? 10_000 : 2500;
    return serve(host, 'reviews', async (id, { headers }) => {
      const result = showsRatings ? await call('ratings', String(id), headers, timeoutMs) : undefined;
      const withRating = (review: Review): Review => {
        const stars = result?.value?.ratings?.[review.reviewer];
        const rating = stars === undefined ? { error: 'Ratings service is currently unavailable' } : { stars, color };
        return { ...review, rating };
      };
      const pod = { podname: host.env.HOSTNAME, clustername };
      return jsonResponse(200, { id: String(id), ...pod, reviews: result ? reviews.map(withRating) : reviews });
    });
  };

export const runRatings: Program = (env, host) => {
  const { SERVICE_VERSION: version = 'v1' } = host.env;
  if (!['v1', 'v-faulty', 'v-delayed'].includes(version))
    host.log(`Warning: SERVICE_VERSION=${version} has no effect in Drydock`);
  const posted = new Map<number, unknown>();
  return serve(host, 'ratings', async (id, request) => {
    if (request.method === 'POST') {
      if (id >= maxRatedProducts) return jsonResponse(404, { error: 'no such product' });
      posted.set(id, await readJson(request, maxRatingBytes));
    } else if (randomInt(env.random, 2) === 0) {
      if (version === 'v-faulty') return jsonResponse(503, { error: 'Service unavailable' });
      if (version === 'v-delayed') await sleep(host.clock, delayedVersionMs, request.signal);
    }
    return jsonResponse(200, { id, ratings: posted.get(id) ?? { Reviewer1: 5, Reviewer2: 4 } });
  });
};
