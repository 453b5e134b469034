// The settings of Node-RED. Its editor is off, because anyone who reaches it can run code. Set adminAuth before you turn it on.
const path = require("path");
const { Machine } = require("./machine");
const { Reader } = require("./reader");
const plant = require("./plant.json");

module.exports = {
  flowFile: "flows.json",
  uiHost: "127.0.0.1",
  httpAdminRoot: false,
  httpNodeRoot: false,
  credentialSecret: false,
  telemetry: { enabled: false, updateNotification: false },
  functionGlobalContext: {
    gateway: {
      names: Object.keys(plant.machines),
      reader: (name, warn) => new Reader(plant.machines[name], path.join(__dirname, "pki"), warn),
      machine: (name, warn) => new Machine(name, plant, path.join(__dirname, "state"), warn),
    },
  },
};
