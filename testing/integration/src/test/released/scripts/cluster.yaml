topics:
  audit: { queues: 8, retention: 60d, retention-size: 10GiB }
  invoices: { queues: 2 }
groups:
  accounting: {}
