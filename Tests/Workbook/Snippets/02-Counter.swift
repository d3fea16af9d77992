// Declarations that the examples in chapter 2 depend on.

import Contracts
import Raft

actor Examples {
  let peers: [ServerID] = []
  let account: any Account
  var total: any Account { account }
  let lastTicket: any IntMutex

  init(account: any Account, lastTicket: any IntMutex) {
    self.account = account
    self.lastTicket = lastTicket
  }
}

func somethingSlow() async {}
