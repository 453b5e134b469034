// Serves erp.cds with SAP's OData server, and issues tokens with oidc-provider. Everything listens on loopback.
// Usage: node erp.js DIRECTORY PLAIN_PORT TLS_PORT ISSUER_PORT
//
// The plain port is for the test itself. The TLS port is for the hub: it demands a client certificate and a login. The OData server has no
// CSRF protection of its own, so guard() adds the handshake as SAP documents it.
const crypto = require("node:crypto");
const fs = require("node:fs");
const https = require("node:https");
const {once} = require("node:events");

const [directory, plainPort, tlsPort, issuerPort] = process.argv.slice(2);
const file = (name) => fs.readFileSync(`${directory}/${name}`);
const express = require("express");
const cds = require("@sap/cds");
const responsesToLose = new Set();

function startIssuer() {
  const {Provider} = require("oidc-provider");
  const key = (name) => ({...crypto.createPublicKey(file(`${name}.key`)).export({format: "jwk"}), kid: name});
  const client = (id, method, more) => ({
    client_id: id, token_endpoint_auth_method: method, grant_types: ["client_credentials"], response_types: [], redirect_uris: [], ...more});
  const secret = {client_secret: file("client.secret").toString().trim()};
  const issuer = new Provider(`http://127.0.0.1:${issuerPort}`, {
    clients: [client("post", "client_secret_post", secret), client("basic", "client_secret_basic", secret),
              client("jwt", "private_key_jwt", {jwks: {keys: [key("rsa"), key("ec")]}})],
    features: {clientCredentials: {enabled: true}, devInteractions: {enabled: false}},
    ttl: {ClientCredentials: 3600}});
  return once(issuer.listen(issuerPort, "127.0.0.1"), "listening").then(() => issuer);
}

function guard(issuer) {
  const basic = "Basic " + Buffer.from(`MAINSTAY:${file("client.secret").toString().trim()}`).toString("base64");
  const sessions = new Map();
  return async (request, response, next) => {
    request.url = request.url.replace(";v=0002", "");
    request.originalUrl = request.url;
    if (!request.socket.encrypted) return next();
    const authorization = request.get("Authorization") ?? "";
    const isSap = request.url.startsWith("/sap/");
    if (isSap ? authorization !== basic : !await issuer.ClientCredentials.find(authorization.slice("Bearer ".length)))
      return response.sendStatus(401);
    if (request.get("X-CSRF-Token") === "Fetch") {
      const [cookie, token] = [`SAP_SESSIONID=${crypto.randomUUID()}`, crypto.randomUUID()];
      sessions.set(cookie, token);
      response.set({"Set-Cookie": `${cookie}; path=/; secure`, "x-csrf-token": token});
    } else if (isSap && request.method !== "GET") {
      if (!request.get("X-CSRF-Token") || sessions.get(request.get("Cookie")) !== request.get("X-CSRF-Token"))
        return response.status(403).set("x-csrf-token", "Required").send("CSRF token validation failed");
      sessions.clear();  // Each write ends the session, so that the next one meets a stale token.
    }
    for (const name of responsesToLose)
      if (request.url.includes(name) && responsesToLose.delete(name)) response.write = response.end = () => request.socket.destroy();
    delete request.headers.authorization;
    next();
  };
}

function addActions() {
  const {Deliveries, "Microsoft.NAV": central} = cds.services;
  const change = (request, values) => {
    if (!request.data.DeliveryDocument) request.reject(400);
    if (!request.headers["if-match"]) request.reject(428);
    return UPDATE(Deliveries.entities.A_OutbDeliveryHeader, request.data.DeliveryDocument).with(values).then(() => {});
  };
  Deliveries.on("PickAllItems", (request) => change(request, {OverallPickingStatus: "C"}));
  Deliveries.on("PostGoodsIssue", (request) => change(request, {OverallGoodsMovementStatus: "C", GoodsIssues: {"+=": 1}}));
  central.on("shipAndInvoice", "salesOrders", async (request) => {
    const order = await SELECT.one.from(request.subject);
    const lines = await SELECT.from(central.entities.salesOrderLines).where({document_id: order.id});
    await INSERT.into(central.entities.salesShipments).entries({
      id: crypto.randomUUID(), orderNumber: order.number, externalDocumentNumber: order.externalDocumentNumber,
      quantity: lines.reduce((sum, line) => sum + Number(line.shipQuantity), 0)});
  });
}

async function main() {
  cds.env.requires.auth = {kind: "dummy"};
  const app = cds.app = express();
  app.use(guard(await startIssuer()));
  app.post("/lose/:name", (request, response) => responsesToLose.add(request.params.name) && response.json({}));
  // OData 2 answers an update with 204, whereas the OData 2 adapter would pass on the entity.
  app.patch(/A_OutbDelivery/, (request, response, next) => {
    request.headers.prefer = "return=minimal";
    next();
  });
  const model = await cds.load(`${__dirname}/erp.cds`);
  cds.model = cds.compile.for.nodejs(structuredClone(model));
  cds.db = await cds.connect.to("db", {kind: "sqlite", impl: "@cap-js/sqlite", credentials: {url: ":memory:"}, pool: {max: 1}});
  await cds.deploy(model).to(cds.db);
  app.use(require("@cap-js-community/odata-v2-adapter")({
    path: "sap/opu/odata/sap", target: `http://127.0.0.1:${plainPort}`, model: `${__dirname}/erp.cds`}));
  await cds.serve("all").from(model).in(app);
  addActions();
  const tls = {key: file("server.key"), cert: file("server.pem"), ca: file("rsa.pem"), requestCert: true};
  await once(https.createServer(tls, app).listen(tlsPort, "127.0.0.1"), "listening");
  const server = app.listen(plainPort, "127.0.0.1");
  cds.emit("listening", {server, url: `http://127.0.0.1:${plainPort}`});  // The OData 2 adapter waits for this event.
}

main();
