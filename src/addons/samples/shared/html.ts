// The layout of the sample applications' pages. Each page is a single request, which keeps metrics easy to read.

import { type HttpResponse, textResponse } from '../../../base/lib/http/message.ts';

export class Html {
  readonly markup: string;

  constructor(markup: string) {
    this.markup = markup;
  }
}

function render(value: unknown): string {
  if (value instanceof Html) return value.markup;
  if (Array.isArray(value)) return value.map(render).join('\n');
  return String(value ?? '').replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
}

/** Escapes every value except other templates. */
export const html = (parts: TemplateStringsArray, ...values: unknown[]): Html =>
  new Html(String.raw({ raw: parts }, ...values.map(render)));

const style = html`
*{box-sizing:border-box}
body{margin:0;font:15px/1.45 system-ui,sans-serif;color:#22302e;background:#f5f3ec;overflow-wrap:anywhere}
header,main{padding:12px max(16px,50% - 440px)}
header,form{display:flex;flex-wrap:wrap;gap:8px;align-items:center}
header{justify-content:space-between;background:#17494d;color:#fff}
header strong,h1{font:600 21px Georgia,serif}
h1,h2,p,dl,dd{margin:0 0 6px}
h2{font-size:16px}
a{color:inherit}
input,button{font:inherit;padding:4px 10px;border:1px solid #8a9794;border-radius:6px}
input{width:8em}
button{background:#f3c969;border-color:#c79c38;color:#22302e;cursor:pointer}
.cards{display:flex;flex-wrap:wrap;gap:12px;margin:12px 0}
section{flex:1 1 190px;padding:12px 14px;background:#fff;border:1px solid #dcd8ca;border-radius:10px}
.wide{flex:2 1 300px}
article{padding-top:6px;border-top:1px solid #e9e6db}
dl{display:grid;grid-template-columns:auto 1fr;gap:0 14px}
dt,small{color:#586663}
pre{margin:0;white-space:pre-wrap}
.error{color:#a3261b}
.stars{font-size:19px;line-height:1}`;

export function pageResponse(status: number, title: string, header: Html, main: Html): HttpResponse {
  const page = html`<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width,initial-scale=1">
<title>${title}</title>
<style>${style}</style>
<header>${header}</header>
<main>${main}</main>
</html>
`;
  return textResponse(status, page.markup, { 'content-type': 'text/html; charset=utf-8' });
}
