// node press.js PORT: a simulated machine on loopback. It shows the values in press.json, such as {"order": "M-1", "good": 7, "scrap": 0}.
// The optional field "status" names an OPC UA status, such as "BadNoCommunication".
const fs = require("fs");
const path = require("path");
const ua = require("node-opcua");

async function main() {
  const rootFolder = path.join(__dirname, "press-pki");
  const pki = new ua.OPCUACertificateManager({ rootFolder, automaticallyAcceptUnknownCertificate: true });
  const server = new ua.OPCUAServer({
    port: Number(process.argv[2]),
    host: "127.0.0.1",
    hostname: "127.0.0.1",
    securityModes: [ua.MessageSecurityMode.SignAndEncrypt],
    serverCertificateManager: pki,
    userCertificateManager: pki,
  });
  await server.initialize();
  const space = server.engine.addressSpace;
  const organizedBy = space.rootFolder.objects;
  const tags = Object.entries({ good: "UInt16", scrap: "UInt16", order: "String" }).map(([name, dataType]) => {
    const tag = space.getOwnNamespace().addVariable({ organizedBy, browseName: name, nodeId: `s=${name}`, dataType });
    return { name, dataType, tag };
  });
  const update = () => {
    const text = fs.readFileSync(path.join(__dirname, "press.json"), "utf8");
    if (!text) return; // The file is being written.
    const values = JSON.parse(text);
    for (const { name, dataType, tag } of tags)
      tag.setValueFromSource({ dataType, value: values[name] }, ua.StatusCodes[values.status ?? "Good"]);
  };
  update();
  setInterval(update, 100);
  await server.start();
  console.log("the press is ready");
}

main();
