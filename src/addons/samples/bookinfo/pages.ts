// The pages of the Bookinfo stand-in. The title and the error messages are those that Istio's tasks look for.

import type { HttpResponse } from '../../../base/lib/http/message.ts';
import { type Html, html, pageResponse } from '../shared/html.ts';
import type { Result, Review } from './services.ts';

export const product = {
  id: 0,
  title: 'The Pilot of Marrow Sound',
  descriptionHtml: 'A harbor pilot has one foggy night to bring forty ships home, and every chart is wrong.',
};

export const unavailable = (service: string): string =>
  `Sorry, product ${service} are currently unavailable for this book.`;

function page(user: string, main: Html): HttpResponse {
  const account = user
    ? html`<span>Signed in as <b>${user}</b> · <a href="/logout">Sign out</a></span>`
    : html`<form method="post" action="/login">
<input name="username" aria-label="User name" placeholder="User name" required><button>Sign in</button></form>`;
  return pageResponse(200, 'Simple Bookstore App', html`<strong>Bookinfo</strong>${account}`, main);
}

export const indexPage = (user: string): HttpResponse =>
  page(
    user,
    html`<h1>One page, four services</h1>
<p>productpage calls details and reviews. Versions 2 and 3 of reviews also call ratings.</p>
<p><a href="/productpage">Open the product page</a></p>`,
  );

export const productPage = (user: string, details: Result<'details'>, reviews: Result<'reviews'>): HttpResponse =>
  page(
    user,
    html`<h1>${product.title}</h1>
<p>${product.descriptionHtml}</p>
<div class="cards">
<section class="wide">${reviewsSection(reviews)}</section>
<section>${detailsSection(details)}</section>
</div>`,
  );

const failure = (service: string, summary: string) => html`<h2 class="error">Error fetching product ${service}</h2>
<p>${unavailable(service)}</p>
<small>${summary}</small>`;

function detailsSection({ value, summary }: Result<'details'>): Html {
  if (!value) return failure('details', summary);
  const row = (label: string) => html`<dt>${label}</dt><dd>${value[label.toLowerCase()]}</dd>`;
  return html`<h2>Book Details</h2>
<dl>${['Author', 'Year', 'Type', 'Pages', 'Publisher'].map(row)}</dl>`;
}

function reviewsSection({ value, summary }: Result<'reviews'>): Html {
  if (!Array.isArray(value?.reviews)) return failure('reviews', summary);
  const article = ({ reviewer, text, rating }: Review) => html`<article><b>${reviewer}</b>
${rating && starsOf(rating)}
<p>${text}</p></article>`;
  return html`<h2>Book Reviews</h2>
<p><small>Reviews served by:</small>
<code>${value.podname}</code></p>
${value.reviews.map(article)}`;
}

function starsOf({ stars = 0, color = '', error }: NonNullable<Review['rating']>): Html {
  if (error) return html`<span class="error">${error}</span>`;
  const symbols = [1, 2, 3, 4, 5].map((star) => (star <= stars ? '★' : '☆')).join('');
  return html`<span class="stars" style="color:${String(color).replace(/[^\w#]/g, '')}" aria-hidden="true">${symbols}</span> <small>${stars} ${color} stars</small>`;
}
