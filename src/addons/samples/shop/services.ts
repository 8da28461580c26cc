// The shop's services and the calls between them:
//
//   frontend -> catalog  -> inventory
//            -> checkout -> inventory, payments

export interface Product {
  name: string;
  price: number;
  stock?: number | undefined;
  /** Only from catalog v2 on. */
  rating?: number;
}

interface Data {
  products?: Product[] | undefined;
  stock?: Record<string, number>;
  payment?: string | undefined;
}

/** The body of a response, which tells how the request was served. */
export interface Outcome {
  service: string;
  version?: string;
  pod?: string;
  status: number;
  error?: string;
  data?: Data;
  calls?: Outcome[];
}

export interface Context {
  version: string;
  newId(): string;
  /** Rejects if the call fails. */
  call(service: string, method: string, path: string): Promise<Data>;
}

const goods = [
  { name: 'Brass compass', price: 48, stock: 12, rating: 4.8 },
  { name: 'Storm lantern', price: 32, stock: 5, rating: 4.5 },
  { name: 'Mooring line', price: 19, stock: 40, rating: 4.1 },
];

/** Request handlers, by "METHOD /path". */
export type Routes = Record<string, (context: Context) => Data | Promise<Data>>;

export const services: Record<string, Routes> = {
  frontend: {
    'GET /': ({ call }) => call('catalog', 'GET', '/products'),
    'POST /checkout': ({ call }) => call('checkout', 'POST', '/orders'),
  },
  catalog: {
    async 'GET /products'({ call, version }) {
      const { stock } = await call('inventory', 'GET', '/stock');
      const products = goods.map(({ name, price, rating }) => ({
        name,
        price,
        stock: stock?.[name],
        ...(version === 'v1' ? {} : { rating }),
      }));
      return { products };
    },
  },
  inventory: {
    'GET /stock': () => ({ stock: Object.fromEntries(goods.map(({ name, stock }) => [name, stock])) }),
  },
  checkout: {
    async 'POST /orders'({ call }) {
      await call('inventory', 'GET', '/stock');
      return call('payments', 'POST', '/charges');
    },
  },
  payments: {
    'POST /charges': ({ newId }) => ({ payment: newId() }),
  },
};
