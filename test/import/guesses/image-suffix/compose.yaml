# Right: neither image is a database. reports is exposed, and loader has no port.
services:
  reports:
    image: registry.example.com/data/reports-mysql:2.4
    ports: ["8080:8080"]
  loader:
    image: registry.example.com/data/events-to-postgres:1.9
