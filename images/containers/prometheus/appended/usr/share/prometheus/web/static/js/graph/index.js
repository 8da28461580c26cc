// Added by Drydock: adapts the graph page to the preview, and to a cluster whose clock is not the browser's.
(() => {
  const { Graph, Page } = Prometheus;
  const { submitQuery } = Graph.prototype;
  const { addGraph } = Page.prototype;

  // "Now" is the server's time, which stands still while the cluster is paused.
  Graph.prototype.checkTimeDrift = () => {};
  Graph.prototype.submitQuery = function () {
    $.getJSON(`${PATH_PREFIX}/api/v1/query?query=time()`)
      .done(({ data }) => {
        const offset = data.result[0] * 1000 - Date.now();
        moment.now = () => Date.now() + offset;
      })
      .always(() => submitQuery.call(this));
  };

  // A sandbox has minutes of data, not hours.
  Page.prototype.addGraph = function (options) {
    addGraph.call(this, { range_input: '15m', ...options });
  };

  // In the preview's frame, the page's URL is only its base URL.
  Page.prototype.parseURL = () => {
    const query = new URL(document.baseURI).search.slice(1);
    return query ? new Page.QueryParamHelper().parseQueryParams(query.split('&')) : [];
  };
})();
