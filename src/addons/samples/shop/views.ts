// Presents the outcome of a request: as JSON to other services, as a page to browsers and as one line to curl.

import { type HttpResponse, jsonResponse, textResponse } from '../../../base/lib/http/message.ts';
import { html, pageResponse } from '../shared/html.ts';
import type { Outcome, Product } from './services.ts';

const title = 'Harbor Supply';

export function present(outcome: Outcome, accept = ''): HttpResponse {
  if (accept.includes('text/html')) return page(outcome);
  if (accept.includes('application/json')) return jsonResponse(outcome.status, outcome);
  return textResponse(outcome.status, `${chain(outcome)}\n`);
}

function label({ service, version, error }: Outcome): string {
  const parts = [service, version].filter(Boolean);
  if (error) parts.push(`[${error}]`);
  return parts.join(' ');
}

/** Formats a chain of calls, for example "frontend v1 -> catalog v2 -> inventory v1". */
const chain = (outcome: Outcome): string =>
  [label(outcome), outcome.calls?.map(chain).join(', ')].filter(Boolean).join(' -> ');

function tree(outcome: Outcome, depth = 0): string[] {
  const branch = depth > 0 ? `${'  '.repeat(depth - 1)}└ ` : '';
  const pod = outcome.pod ? ` (${outcome.pod})` : '';
  const children = (outcome.calls ?? []).flatMap((call) => tree(call, depth + 1));
  return [branch + label(outcome) + pod, ...children];
}

const card = ({ name, price, stock, rating }: Product) => html`<section><h2>${name}</h2>
<p>€${price} <small>· ${stock} in stock</small></p>
${rating && html`<p>★ Rated ${rating} of 5</p>`}
<form method="post" action="/checkout"><button aria-label="Buy: ${name}">Buy</button></form></section>`;

function content({ status, data }: Outcome) {
  if (status !== 200) return html`<h1 class="error">The request failed with status ${status}</h1>`;
  if (data?.payment) return html`<h1>Thank you for your order</h1><p>Payment ${data.payment} was accepted.</p>`;
  if (!data?.products) return undefined;
  return html`<h1>Equipment for your next voyage</h1><div class="cards">${data.products.map(card)}</div>`;
}

const page = (outcome: Outcome) =>
  pageResponse(
    outcome.status,
    title,
    html`<strong>${title}</strong><a href="/">All products</a>`,
    html`${content(outcome)}
<section><h2>Served by</h2><pre>${tree(outcome)}</pre></section>`,
  );
